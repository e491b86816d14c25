import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { errorCode, errorMessage } from '../../base/errors.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';

/** User ids of the node, and group ids with the same numbers. */
export interface IdRange {
  readonly first: number;
  readonly count: number;
}

const user = 'kubelet';
const command = 'getsubids';

/** A namespace has all ids that a 16-bit number can name. */
export const idsPerPodUnit = 65_536;

/**
 * Returns the ids that the node's administrator gave to pods: those of the user `kubelet` in /etc/subuid and
 * /etc/subgid, or wherever `getsubids` finds them. Undefined if there is no such user or program. Rejects with
 * KubeletError `badConfig` if the user has no ids, or several ranges.
 */
export async function subordinateIds(passwdFile = '/etc/passwd'): Promise<IdRange | undefined> {
  const passwd = await readFile(passwdFile, 'utf8').catch(() => '');
  if (!passwd.split('\n').some((line) => line.startsWith(`${user}:`))) return undefined;
  const request = async (what: 'uids' | 'gids', flags: readonly string[]): Promise<string | undefined> => {
    try {
      return (await promisify(execFile)(command, [...flags, user])).stdout;
    } catch (err) {
      if (errorCode(err) === 'ENOENT') return undefined;
      throw new KubeletError(
        'badConfig',
        `error retrieving additional ${what} for user "${user}": ${errorMessage(err)}`,
        { cause: err },
      );
    }
  };
  const [uids, gids] = [await request('uids', []), await request('gids', ['-g'])];
  if (uids === undefined || gids === undefined) return undefined;
  if (uids !== gids) throw new KubeletError('badConfig', `mismatched subuids and subgids for user "${user}"`);
  return parseSubordinateIds(uids);
}

/** Reads `0: kubelet 65536 7208960`: number, user, first id, how many. */
export function parseSubordinateIds(output: string): IdRange {
  const lines = output.trim().split('\n');
  const [, first, count] = /^0: \S+ (\d+) (\d+)$/.exec(lines[0] ?? '') ?? [];
  if (lines.length !== 1 || first === undefined || count === undefined)
    throw new KubeletError('badConfig', `error parsing ${JSON.stringify(output)}: expected one range of ids`);
  return { first: Number(first), count: Number(count) };
}

/** Throws KubeletError `badConfig`, in upstream's words, if the ids cannot be given to this many pods in equal parts. */
export function assertUsable({ first, count }: IdRange, idsPerPod: number, podsMax: number): void {
  const problem =
    first % idsPerPod !== 0
      ? `kubelet user assigned ID ${first} is not a multiple of ${idsPerPod}`
      : first < idsPerPod
        ? `kubelet user assigned ID ${first} must be greater or equal to ${idsPerPod}`
        : count % idsPerPod !== 0
          ? `kubelet user assigned IDs length ${count} is not a multiple of ${idsPerPod}`
          : count / idsPerPod < podsMax
            ? `kubelet user assigned IDs are not enough to support ${podsMax} pods`
            : undefined;
  if (problem !== undefined) throw new KubeletError('badConfig', `create user namespace manager: ${problem}`);
}
