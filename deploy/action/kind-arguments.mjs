import { input } from './runner.mjs';

/**
 * Translates the action's inputs to the command that creates its cluster.
 * @type {(name: string) => readonly string[]}
 */
export function createCommand(name) {
  const given = { config: input('config'), image: input('node_image'), kubeconfig: input('kubeconfig') };
  const settings = Object.entries(given).flatMap(([flag, value]) => (value === '' ? [] : `--${flag}=${value}`));
  return ['kind', 'create', 'cluster', `--name=${name}`, ...settings];
}
