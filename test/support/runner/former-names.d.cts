export const formerStages: ReadonlyMap<string, string>;
export function variable(name: string, env?: NodeJS.ProcessEnv): string | undefined;
