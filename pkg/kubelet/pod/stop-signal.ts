import { constants } from 'node:os';

/** On Linux, the C library reserves the first two real-time signals. */
const realTimeMin = 34;
const realTimeMax = 64;
const aliases: Readonly<Record<string, keyof typeof constants.signals>> = { SIGCLD: 'SIGCHLD' };

/**
 * Returns the number of a signal in a container's lifecycle: SIGUSR1, SIGRTMIN+3, SIGRTMAX-2. Returns undefined for an
 * unknown name.
 */
export function signalNumber(name: string): number | undefined {
  const match = /^SIGRT(MIN|MAX)(?:([+-])(\d+))?$/.exec(name);
  if (match === null) {
    const known = aliases[name] ?? name;
    return Object.hasOwn(constants.signals, known)
      ? constants.signals[known as keyof typeof constants.signals]
      : undefined;
  }
  const offset = Number(match[3] ?? 0) * (match[2] === '-' ? -1 : 1);
  const number = (match[1] === 'MIN' ? realTimeMin : realTimeMax) + offset;
  return number >= realTimeMin && number <= realTimeMax ? number : undefined;
}

/** Like `signalNumber`, but also reads the other forms of a Dockerfile's STOPSIGNAL: QUIT, sigquit and 3. */
export function imageSignalNumber(text: string): number | undefined {
  if (/^\d+$/.test(text)) return Number(text);
  return signalNumber(text.toUpperCase().replace(/^(SIG)?/, 'SIG'));
}

/** Returns a signal's name in CRI, where SIGRTMIN+3 is SIGRTMINPLUS3. */
export function runtimeSignalName(name: string): string {
  return name.replace('+', 'PLUS').replace('-', 'MINUS');
}
