/** A browser does not warn of many listeners. */
export const setMaxListeners = (): void => undefined;
