export const stageDirectories: Readonly<Record<string, string>>;
export function stageOfPath(file: string): string;
