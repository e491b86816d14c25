import path from 'node:path';
import { isCommand, splitCommand } from '../cli/command-names.ts';

/** Returns the name of the smallest bundle that can run these arguments, which start with an entry point. */
export function bundleName([entryPoint = '', ...words]: readonly string[]): string {
  if (entryPoint === 'internal' && ['forward', 'uplink'].includes(words[0] ?? '')) return 'cluster-services';
  const isWorker = entryPoint === 'single-node' && words.some((word) => word.startsWith('--join='));
  if (isWorker && !words.some((word) => word.startsWith('--in-container'))) return 'quick-worker';
  return path.basename(entryPoint);
}

/** Returns the name of the command if it gets a code cache of its own. The CLI's commands share little code. */
export function cachedCommand([entryPoint, ...words]: readonly string[]): string | undefined {
  if (entryPoint !== 'cli' || words.includes('--help') || words.includes('-h')) return undefined;
  if (words[0] === 'kind') return words[1] === 'create' ? 'kind-create' : undefined;
  const { name } = splitCommand(words);
  return isCommand(name) ? name.replace(' ', '-') : undefined;
}
