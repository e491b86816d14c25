/** The link that opens the page and signs its reader in. Browsers keep what follows `#` for themselves. */
export function dashboardUrl(port: number, token: string, recording?: string): string {
  const about = recording === undefined ? '' : `recording=${recording}&`;
  return `http://127.0.0.1:${port}/dashboard/#${about}token=${token}`;
}
