type Callback = (error: unknown, value: unknown) => void;

/** Makes a function with a callback one that returns a promise. */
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
