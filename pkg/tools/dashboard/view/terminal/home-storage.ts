import { attempt } from '../../../../base/errors.ts';
import type { HomeStorage } from '../../../playground/terminal/host.ts';

type FileEntry = readonly [path: string, content: unknown];

/** The files that hold the terminal's namespace. */
const selectionPaths = new Set(['.kube/config', '.kube/dashboard-namespace']);

const parseFiles = (text: string | undefined): readonly FileEntry[] =>
  attempt(() => Object.entries(JSON.parse(text ?? '{}') as object)) ?? [];
const selectionFiles = (text: string | undefined): readonly FileEntry[] =>
  parseFiles(text).filter(([path]) => selectionPaths.has(path));
const otherFiles = (text: string | undefined): readonly FileEntry[] =>
  parseFiles(text).filter(([path]) => !selectionPaths.has(path));
const filesText = (files: readonly FileEntry[]): string => JSON.stringify(Object.fromEntries(files));

/** Returns `home` with the kubeconfig of `selection`. */
const withSelection = (home: string | undefined, selection: string | undefined): string =>
  filesText([...otherFiles(home), ...selectionFiles(selection)]);

/**
 * Shares the files among all tabs, except for the kubeconfig, because each tab selects its own namespace. A new tab
 * starts with the kubeconfig that was changed last.
 */
function withKubeconfigPerTab(shared: HomeStorage, tab: HomeStorage): HomeStorage {
  if (tab.load() === undefined) tab.save(filesText(selectionFiles(shared.load())));
  return {
    load: () => withSelection(shared.load(), tab.load()),
    save: (home) => {
      const selection = filesText(selectionFiles(home));
      const isSelectionChanged = selection !== tab.load();
      shared.save(isSelectionChanged ? home : withSelection(home, shared.load()));
      tab.save(selection);
    },
  };
}

function storageItem(storage: Storage): HomeStorage {
  const key = `coxswain-terminal-home ${new URL('.', document.baseURI).pathname}`;
  return { load: () => storage.getItem(key) ?? undefined, save: (text) => storage.setItem(key, text) };
}

/** The playground keeps its files. For a real cluster they may hold credentials, so they end with the tab. */
export function homeStorage(isPlayground: boolean): HomeStorage {
  try {
    const tab = storageItem(sessionStorage);
    return isPlayground ? withKubeconfigPerTab(storageItem(localStorage), tab) : tab;
  } catch {
    // The browser blocks storage for this site.
    let stored: string | undefined;
    return { load: () => stored, save: (text) => void (stored = text) };
  }
}
