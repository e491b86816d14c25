/** Escapes ESC and CR as upstream does, so that text from the cluster cannot control the user's terminal. */
export function escapeTerminal(text: string): string {
  return text.replaceAll('\u001b', '^[').replaceAll('\r', '\\r');
}
