/** Makes ESC and CR visible, as upstream does: with them, text from the cluster could control the user's terminal. */
export function escapeTerminal(text: string): string {
  return text.replaceAll('\u001b', '^[').replaceAll('\r', '\\r');
}
