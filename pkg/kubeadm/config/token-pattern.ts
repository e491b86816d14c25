/** Captures the ID and the secret of a bootstrap token. */
export const tokenPattern = /^([a-z0-9]{6})\.([a-z0-9]{16})$/;
