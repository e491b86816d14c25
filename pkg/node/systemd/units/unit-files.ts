import { errorMessage } from '../../../base/errors.ts';
import type { NodeRoot } from '../node-root.ts';

export const adminUnits = '/etc/systemd/system';
/** The kubelet would take /run/systemd/system as a sign of systemd. */
export const generatedUnits = '/run/systemd/generator';
export const packageUnits = '/usr/lib/systemd/system';
export const enabledUnits = `${adminUnits}/multi-user.target.wants`;
/** In the order of precedence. */
export const unitDirectories = [
  adminUnits,
  '/run/systemd/system',
  generatedUnits,
  '/usr/local/lib/systemd/system',
  packageUnits,
];

export interface UnitFile {
  readonly path: string;
  readonly text: string;
  readonly readError?: string;
}

/** Returns the path of a unit's main file. */
export function findFragment(root: NodeRoot, name: string): string | undefined {
  const candidates = unitDirectories.map((directory) => `${directory}/${name}.service`);
  return candidates.find((file) => root.stat(file)?.isDirectory() === false);
}

/** Drop-ins apply in the order of their names. Of two with the same name, only the one with precedence counts. */
function findDropIns(root: NodeRoot, name: string): readonly string[] {
  const directories = [`${name}.service.d`, 'service.d'].flatMap((child) =>
    unitDirectories.map((parent) => `${parent}/${child}`),
  );
  const pathsByName = new Map<string, string>();
  for (const directory of directories) {
    for (const file of root.list(directory)) {
      const isDropIn = /^[^.].*\.conf$/.test(file) && root.stat(`${directory}/${file}`)?.isDirectory() === false;
      if (isDropIn && !pathsByName.has(file)) pathsByName.set(file, `${directory}/${file}`);
    }
  }
  return [...pathsByName].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, path]) => path);
}

function readUnitFile(root: NodeRoot, path: string): UnitFile {
  try {
    return { path, text: root.read(path) };
  } catch (error) {
    return { path, text: '', readError: errorMessage(error) };
  }
}

/** An empty file masks a unit, as a link to /dev/null does. */
export function isMask({ text, readError }: UnitFile): boolean {
  return text === '' && readError === undefined;
}

/** Returns the main file of a unit, followed by its drop-ins. */
export function readUnitFiles(root: NodeRoot, name: string): readonly UnitFile[] {
  const fragmentPath = findFragment(root, name);
  if (fragmentPath === undefined) return [];
  const fragment = readUnitFile(root, fragmentPath);
  if (isMask(fragment)) return [fragment];
  return [fragment, ...findDropIns(root, name).map((path) => readUnitFile(root, path))];
}

export function enablingLink(name: string): string {
  return `${enabledUnits}/${name}.service`;
}

export function isEnabled(root: NodeRoot, name: string): boolean {
  return root.isLink(enablingLink(name));
}

export type UnitFileState = 'not-found' | 'masked' | 'enabled' | 'disabled' | 'static';

/** Returns what "systemctl is-enabled" prints. */
export function unitFileState(root: NodeRoot, name: string): UnitFileState {
  const files = readUnitFiles(root, name);
  if (files[0] === undefined) return 'not-found';
  if (isMask(files[0])) return 'masked';
  if (isEnabled(root, name)) return 'enabled';
  return files.some(({ text }) => /^[ \t]*WantedBy/m.test(text)) ? 'disabled' : 'static';
}
