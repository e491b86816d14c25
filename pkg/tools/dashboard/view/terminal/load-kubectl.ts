import type * as Kubectl from '../../../../kubectl/run.ts';

/** kubectl and the shell use Node's Buffer. It is loaded with them, to keep it out of the first paint. */
export async function provideBuffer(): Promise<void> {
  const { Buffer } = await import('../../../playground/browser/shims/buffer.ts');
  Object.assign(globalThis, { Buffer });
}

export async function loadKubectl(): Promise<typeof Kubectl> {
  const [kubectl] = await Promise.all([import('../../../../kubectl/run.ts'), provideBuffer()]);
  return kubectl;
}
