export * from "../Stepper.ts"
