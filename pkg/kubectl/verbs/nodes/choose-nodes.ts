import type { Node } from '../../../generated/types/core-v1.ts';
import type { Call } from '../../command.ts';
import { Failure, usageFailure } from '../../failure.ts';
import { allObjects, type FoundObject } from '../../objects/read-objects.ts';
import { asTyped } from '../../server/object.ts';

export interface FoundNode extends FoundObject {
  readonly node: Node;
}

/** Returns the nodes selected by the arguments or --selector. */
export async function chooseNodes(call: Call, usage: string): Promise<readonly FoundNode[]> {
  const { flags, command } = call;
  const names = flags.args.map((arg) => arg.replace(/^(nodes?|no)\//, ''));
  if (names.length === 0 && !flags.has('selector')) throw usageFailure(command, `USAGE: ${usage} [flags]`);
  if (names.length > 0 && flags.text('selector', '') !== '')
    throw usageFailure(command, 'error: cannot specify both a node name and a --selector option');
  const args = names.some((name) => name.includes('/'))
    ? names.map((name) => (name.includes('/') ? name : `nodes/${name}`))
    : ['nodes', ...names];
  const found = await allObjects(call, { args, stopsAtError: true });
  const other = found.find(({ kind }) => kind.kind !== 'Node')?.kind;
  if (other !== undefined)
    throw new Failure(
      `error: expected resource of type node, got "${other.group}/${other.version}, Resource=${other.plural}"`,
    );
  return found.map((each) => ({ ...each, node: asTyped<Node>(each.object) }));
}
