const collator = new Intl.Collator('en', { numeric: true });

/** Sorts as people count: `worker-2` stands before `worker-10`. */
export const byName = (a: string, b: string): number => collator.compare(a, b);
