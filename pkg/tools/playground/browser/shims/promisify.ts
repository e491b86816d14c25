type Callback = (error: unknown, value: unknown) => void;

/** Converts a callback-style function into one that returns a promise. */
export const promisify =
  (work: (...values: readonly unknown[]) => void) =>
  (...values: readonly unknown[]): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const done: Callback = (error, value) => {
        if (error === null || error === undefined) resolve(value);
        else reject(error as Error);
      };
      work(...values, done);
    });
