import { readFile } from 'node:fs/promises';
import type { ClusterNode, CommandOptions, CommandResult } from '../../cluster-model/contracts/node.ts';

/** The exit code for an unknown subcommand. */
const usageExitCode = 2;
const copiedBundle = '/run/coxswain-stop-pods.cjs';

/** Runs `coxswain` on a node. Release 2.0.0 and older lack `internal stop-pods`, so they run a copy of `bundle`. */
export async function execWithBundleFallback(
  node: ClusterNode,
  args: readonly string[],
  bundle: string,
  options: CommandOptions,
): Promise<CommandResult> {
  const result = await node.exec(['coxswain', ...args], options);
  if (result.code !== usageExitCode) return result;
  await node.writeFile(copiedBundle, await readFile(bundle, 'utf8'));
  return node.exec(['env', 'PATH=/usr/lib/coxswain:/usr/local/bin:/usr/bin', 'node', copiedBundle, ...args], options);
}
