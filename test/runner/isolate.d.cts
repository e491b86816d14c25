export function isolate(): void;
