/** What stands for modules that browsers lack. */
export const dashboardAlias: Readonly<Record<string, string>>;
/** Bundles the dashboard into dist/dashboard. */
export function buildDashboard(): Promise<void>;
