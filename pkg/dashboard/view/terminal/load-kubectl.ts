/**
 * kubectl and the columns of its tables, which programs share, use Node's Buffer. It comes with them: the first picture
 * needs none of it.
 */
async function provideBuffer(): Promise<void> {
  const { Buffer } = await import('../../../embedded/browser/shims/buffer.ts');
  Object.assign(globalThis, { Buffer });
}

export async function loadKubectl() {
  const [{ runKubectl }, { complete }] = await Promise.all([
    import('../../../kubectl/run.ts'),
    import('../../../kubectl/complete.ts'),
    provideBuffer(),
  ]);
  return { runKubectl, complete };
}
