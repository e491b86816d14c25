/** Browsers have no listener limit. */
export const setMaxListeners = (): void => undefined;
