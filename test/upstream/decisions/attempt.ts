export type Attempt<T> = { readonly value: T; readonly error?: undefined } | { readonly error: string };

/** Returns the result, or the error message. */
export function attempt<T>(compute: () => T): Attempt<T> {
  try {
    return { value: compute() };
  } catch (error) {
    return { error: error instanceof Error ? error.message : String(error) };
  }
}
