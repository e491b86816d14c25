import { useEffect, useState } from 'preact/hooks';

/** Both fields are undefined until the first request has finished. */
export interface RequestState<T> {
  readonly value?: T;
  readonly error?: Error;
}

/**
 * Sends a request whenever `key` changes, and again `refreshMs` after each response while the tab is visible. The
 * result of an earlier key is never returned. An undefined `request` sends nothing.
 */
export function useRequest<T>(
  key: string,
  request: ((signal: AbortSignal) => Promise<T>) | undefined,
  refreshMs?: number,
): RequestState<T> {
  const [state, set] = useState<RequestState<T> & { readonly key?: string }>({});
  useEffect(() => {
    if (request === undefined) return undefined;
    const stop = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const schedule = (): void => {
      if (refreshMs !== undefined) timer = setTimeout(() => (document.hidden ? schedule() : void send()), refreshMs);
    };
    const send = async (): Promise<void> => {
      const result = await request(stop.signal).then(
        (value) => ({ value }),
        (cause: unknown) => ({ error: cause instanceof Error ? cause : new Error(String(cause)) }),
      );
      if (stop.signal.aborted) return;
      set({ key, ...result });
      schedule();
    };
    void send();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [key, request === undefined]);
  return state.key === key && request !== undefined ? state : {};
}
