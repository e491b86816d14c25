import { shellArgument } from '../../base/shell/quote.ts';

/** How a command line selects a cluster. */
export type ClusterSelector =
  { readonly name: string; readonly isAmbiguous?: boolean } | { readonly stateDirectory: string };

const commands =
  'create|start|stop|delete|status|reset|checkpoint|rollback|shell|logs|load|save|fork|upgrade|dashboard|connect|disconnect|tunnel|docker-env|image [a-z]+';

/**
 * Adds the flag that selects this cluster to suggested commands such as "coxswain delete". Drivers do not know how the
 * user selected the cluster, and without the flag the command would act on the default cluster.
 */
export function withClusterSelector(selector: ClusterSelector | undefined, text: string): string {
  if (selector === undefined || ('name' in selector && selector.name === 'default' && selector.isAmbiguous !== true))
    return text;
  return text.replace(
    new RegExp(`"coxswain (${commands})((?: [^"]*)?)"`, 'g'),
    (whole, command: string, rest: string) => {
      const takesNode = /^(shell|logs|load|save|fork|connect|disconnect|image .*)$/.test(command);
      if (/--(name|state-dir)\b/.test(rest) || (!takesNode && /^ [^-]/.test(rest))) return whole;
      if ('name' in selector) return `"coxswain ${command} --name=${selector.name}${rest}"`;
      const verb = command === 'create' ? 'cluster up' : command;
      return `"coxswain ${verb} --state-dir=${shellArgument(selector.stateDirectory)}${rest}"`;
    },
  );
}
