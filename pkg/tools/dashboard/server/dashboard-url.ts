/** Returns the dashboard's URL. The token is in the fragment, which browsers do not send to the server. */
export function dashboardUrl(port: number, token: string, recording?: string): string {
  const about = recording === undefined ? '' : `recording=${recording}&`;
  return `http://127.0.0.1:${port}/dashboard/#${about}token=${token}`;
}
