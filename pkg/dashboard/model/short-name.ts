/** `api-6f585cb885-x8x7x` is `api-…x8x7x` where people read: the middle says nothing to them. */
export function shortName(name: string): string {
  return name.replace(/-[a-z0-9]{6,10}-([a-z0-9]{5})$/, '-…$1');
}
