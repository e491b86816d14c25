import type { Call } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { type Kubeconfig, kubeconfigText, readKubeconfig } from '../../kubeconfig/kubeconfig.ts';
import type { ExtendedTerminal } from '../../terminal.ts';

export function kubeconfigOf({ terminal }: Call): NonNullable<ExtendedTerminal['kubeconfig']> {
  if (terminal.kubeconfig === undefined)
    throw new Failure('error: this terminal has one server and one user, and no kubeconfig');
  return terminal.kubeconfig;
}

export async function currentKubeconfig(call: Call): Promise<Kubeconfig> {
  return readKubeconfig(await kubeconfigOf(call).read());
}

/** Writes what `change` makes of the kubeconfig. */
export async function changeConfig(call: Call, change: (config: Kubeconfig) => Kubeconfig): Promise<void> {
  const before = await currentKubeconfig(call);
  const text = kubeconfigText(change(before));
  // Writing loses the user's comments.
  if (text !== kubeconfigText(before)) await kubeconfigOf(call).write(text);
}

/** The only word of the command. */
export function onlyWord({ flags }: Call, what: string): string {
  const [word = '', ...more] = flags.args;
  if (more.length > 0) throw new Failure(`error: Unexpected args: [${flags.args.join(' ')}]`);
  if (word === '') throw new Failure(`error: you must specify a non-empty ${what} name`);
  return word;
}
