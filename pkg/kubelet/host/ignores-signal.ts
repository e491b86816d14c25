import { readFile } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';

const inspectionsMax = 10;
const inspectionIntervalMs = 20;

type ReadText = (file: string) => Promise<string>;

/** The last two mean that the masks allow either answer, and that the kernel does not say where the process waits. */
type Finding = 'ignores' | 'receives' | 'running' | 'unknown';

async function inspect(pid: number, signal: number, readText: ReadText): Promise<Finding> {
  const status = await readText(`/proc/${pid}/status`);
  const field = (name: string): string[] => new RegExp(`^${name}:\\s+(.*)`, 'm').exec(status)?.[1]?.split(/\s/) ?? [];
  const isInMask = (name: string): boolean => ((BigInt(`0x${field(name)[0]}`) >> BigInt(signal - 1)) & 1n) === 1n;
  // A blocked signal stays pending until the program asks for it.
  if (isInMask('SigCgt') || isInMask('SigBlk')) return 'receives';
  // The default action of a signal does not apply to the first process of a PID namespace.
  if (!isInMask('SigIgn') && field('NSpid').at(-1) !== '1') return 'receives';
  // tini and dumb-init wait in sigtimedwait. During that call, no mask shows the signals that they have blocked.
  const waitingIn = await readText(`/proc/${pid}/wchan`);
  if (waitingIn === '0') return field('State')[0] === 'R' ? 'running' : 'unknown';
  return waitingIn.includes('sigtimedwait') ? 'receives' : 'ignores';
}

/**
 * Whether the kernel would discard this signal, so that the process never sees it. Returns false if that is uncertain,
 * and rejects if the process has exited.
 */
export async function ignoresSignal(
  pid: number,
  signal: number,
  readText: ReadText = (file) => readFile(file, 'utf8'),
): Promise<boolean> {
  for (let count = 1; ; count++) {
    const finding = await inspect(pid, signal, readText);
    if (finding === 'ignores' || finding === 'receives') return finding === 'ignores';
    if (count === inspectionsMax) return finding === 'running';
    // On a busy host, a process can be on a run queue just after its wait has begun, or just before it ends.
    await setTimeout(inspectionIntervalMs);
  }
}
