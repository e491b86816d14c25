import { readFile } from 'node:fs/promises';

/**
 * Whether the kernel would discard this signal, so that the process never sees it. Returns false if that is uncertain,
 * and rejects if the process has exited.
 */
export async function ignoresSignal(pid: number, signal: number): Promise<boolean> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  const field = (name: string): string[] => new RegExp(`^${name}:\\s+(.*)`, 'm').exec(status)?.[1]?.split(/\s/) ?? [];
  const isInMask = (name: string): boolean => ((BigInt(`0x${field(name)[0]}`) >> BigInt(signal - 1)) & 1n) === 1n;
  // A blocked signal stays pending until the program asks for it.
  if (isInMask('SigCgt') || isInMask('SigBlk')) return false;
  // The default action of a signal does not apply to the first process of a PID namespace.
  if (!isInMask('SigIgn') && field('NSpid').at(-1) !== '1') return false;
  // tini and dumb-init wait in sigtimedwait. During that call, no mask shows the signals that they have blocked.
  const waitingIn = await readFile(`/proc/${pid}/wchan`, 'utf8');
  if (waitingIn === '0') return field('State')[0] === 'R';
  return !waitingIn.includes('sigtimedwait');
}
