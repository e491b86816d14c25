import { KubeletError } from '../contracts/kubelet-error.ts';

const pathBytesMax = 4096;
const nameBytesMax = 255;

/** Returns the shortest form of a path in a volume: `./a//b/` is `a/b`. Throws KubeletError `volume` if it is invalid. */
export function cleanPath(name: string): string {
  const problem = pathProblem(name);
  if (problem !== undefined) throw new KubeletError('volume', `invalid path: ${problem}`);
  return (
    name
      .split('/')
      .filter((part) => part !== '' && part !== '.')
      .join('/') || '.'
  );
}

function pathProblem(name: string): string | undefined {
  const parts = name.split('/');
  if (name === '') return 'must not be empty: ""';
  if (name.startsWith('/')) return `must be relative path: ${name}`;
  if (Buffer.byteLength(name) > pathBytesMax) return `must be less than or equal to ${pathBytesMax} characters`;
  if (parts.includes('..')) return `must not contain '..': ${name}`;
  if (parts.some((part) => Buffer.byteLength(part) > nameBytesMax))
    return `filenames must be less than or equal to ${nameBytesMax} characters`;
  return name.startsWith('..') ? `must not start with '..': ${name}` : undefined;
}
