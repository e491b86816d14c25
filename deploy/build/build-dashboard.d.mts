/** What stands for modules that browsers lack. */
export const pageAlias: Readonly<Record<string, string>>;
/** Bundles the page into dist/page. */
export function buildDashboard(): Promise<void>;
