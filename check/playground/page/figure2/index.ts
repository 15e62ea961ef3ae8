export { Figure2Panel } from "./Figure2Panel.tsx"
