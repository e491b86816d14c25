const collator = new Intl.Collator('en', { numeric: true });

/** Natural sort order: `worker-2` comes before `worker-10`. */
export const byName = (a: string, b: string): number => collator.compare(a, b);
