/** Shortens `api-6f585cb885-x8x7x` to `api-…x8x7x` by dropping the template hash. */
export function shortName(name: string): string {
  return name.replace(/-[a-z0-9]{6,10}-([a-z0-9]{5})$/, '-…$1');
}
