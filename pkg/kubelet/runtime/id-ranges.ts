import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { errorCode, errorMessage } from '../../base/errors.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';

/** A range of host user IDs and the matching group IDs. */
export interface IdRange {
  readonly first: number;
  readonly count: number;
}

const user = 'kubelet';
const command = 'getsubids';

/**
 * Returns the subordinate IDs of the user `kubelet`, from /etc/subuid and /etc/subgid or wherever `getsubids` finds
 * them. Returns undefined if the user or the command does not exist. Rejects with KubeletError `badConfig` unless there
 * is exactly one range.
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

/** Parses `0: kubelet 65536 7208960`: index, user, first ID and count. */
export function parseSubordinateIds(output: string): IdRange {
  const lines = output.trim().split('\n');
  const [, first, count] = /^0: \S+ (\d+) (\d+)$/.exec(lines[0] ?? '') ?? [];
  if (lines.length !== 1 || first === undefined || count === undefined)
    throw new KubeletError('badConfig', `error parsing ${JSON.stringify(output)}: expected one range of ids`);
  if (Math.max(Number(first), Number(count)) >= 2 ** 32)
    throw new KubeletError('badConfig', `error parsing ${JSON.stringify(output)}: ids have at most 32 bits`);
  return { first: Number(first), count: Number(count) };
}

/**
 * Throws KubeletError `badConfig` with upstream's message if the range cannot be divided evenly among this many pods.
 */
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
