export const Timeline = () => <section class="panel" />
