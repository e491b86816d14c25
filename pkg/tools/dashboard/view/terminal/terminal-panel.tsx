import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Workstation } from '../../../playground/terminal/workstation.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import { Icon } from '../icon.tsx';
import type { Store } from '../store.ts';
import { ResizeHandle, useHeight } from './resize-handle.tsx';
import { takeApproval } from './run-command.ts';
import { createTerminalHost, isPlayground } from './terminal-host.ts';
import { TerminalTab } from './terminal-tab.ts';
import { WebPreview } from './web-preview.tsx';

const labels = {
  greeting: { en: 'Type "help" for the list of commands.', ko: '명령 목록을 보려면 "help"를 입력하세요.' },
  add: { en: 'New shell', ko: '새 셸' },
  close: { en: 'Close this shell', ko: '이 셸 닫기' },
  maximize: { en: 'Maximize', ko: '최대화' },
  restore: { en: 'Restore size', ko: '원래 크기로' },
  resize: { en: 'Resize', ko: '크기 조절' },
} as const satisfies Readonly<Record<string, Text>>;

/** Keys that on-screen keyboards lack or hide. */
const touchKeys = Object.entries({
  Tab: '\t',
  '↑': '\x1b[A',
  '←': '\x1b[D',
  '→': '\x1b[C',
  '-': '-',
  '|': '|',
  'Ctrl+C': '\x03',
});
const tabsMax = 6;
const maximizedPercent = 85;

/** The open shells. When the last one exits, the terminal closes. */
class Tabs {
  all: readonly TerminalTab[] = [];
  active: TerminalTab | undefined;
  readonly workstation: Workstation;
  readonly #store: Store;

  constructor(store: Store) {
    this.#store = store;
    this.workstation = new Workstation(createTerminalHost(store));
  }

  add(parent: HTMLElement): TerminalTab {
    const greeting = this.all.length === 0 ? `${this.#store.t(labels.greeting)}\r\n` : '';
    const tab = new TerminalTab(this.#store, this.workstation, parent, greeting);
    this.all = [...this.all, tab];
    void tab.closed.then(() => {
      this.all = this.all.filter((other) => other !== tab);
      this.select(this.active === tab ? this.all.at(-1) : this.active)?.focus();
      if (this.all.length === 0) this.#store.update({ terminal: false });
    });
    this.select(tab);
    return tab;
  }

  select(tab: TerminalTab | undefined): TerminalTab | undefined {
    this.active = tab;
    for (const other of this.all) other.element.hidden = other !== tab;
    this.#store.redraw();
    return tab;
  }

  /** Puts a command on the command line of an idle shell, and opens one if all are busy. */
  type(command: string, parent: HTMLElement): TerminalTab | undefined {
    const idle = [this.active, ...this.all].find((tab) => tab !== undefined && tab.command === undefined);
    const tab = this.select(idle ?? (this.all.length < tabsMax ? this.add(parent) : this.active));
    tab?.session.setLine(command.replace(/[^\n\t -~\u00a0-\uffff]/g, ''));
    if (takeApproval(command) && tab?.command === undefined) tab?.session.tty.receive('\r');
    return tab;
  }
}

function TabButtons({ store, tabs, add }: { readonly store: Store; readonly tabs: Tabs; readonly add: () => void }) {
  const { all, active } = tabs;
  return (
    <div class="shells">
      {all.map((tab, index) => (
        <button aria-current={tab === active} onClick={() => tabs.select(tab)?.focus()}>
          {index + 1}: {tab.command?.trim().split(/\s+/, 2).join(' ') || 'bash'}
        </button>
      ))}
      {all.length < tabsMax && (
        <button aria-label={store.t(labels.add)} title={store.t(labels.add)} onClick={add}>
          +
        </button>
      )}
    </div>
  );
}

/** The terminal's tabs and controls. Commands run with the permissions of the dashboard's user. */
export function TerminalPanel({ store }: { readonly store: Store }) {
  const tabs = useMemo(() => new Tabs(store), [store]);
  const screens = useRef<HTMLDivElement>(null);
  const [height, setHeight] = useHeight(isPlayground() ? 40 : 30);
  const [restoredHeight, setRestoredHeight] = useState(40);
  const { terminal: isOpen, typed, time } = store.state;
  const { namespace } = store;
  useEffect(() => {
    tabs.workstation.selectNamespace(namespace);
    for (const { session } of tabs.all) session.redraw();
  }, [namespace, time]);
  useEffect(() => {
    if (!isOpen || screens.current === null) return;
    if (tabs.active === undefined) tabs.add(screens.current);
    if (typed) tabs.type(typed, screens.current);
    if (typed !== undefined) store.update({ typed: undefined });
    // On a touch screen, focusing would cover the page with the keyboard.
    if (!matchMedia('(pointer: coarse)').matches) tabs.active?.focus();
  }, [isOpen, typed]);
  const isMaximized = height >= maximizedPercent;
  const toggleSize = (): void => {
    if (!isMaximized) setRestoredHeight(height);
    setHeight(isMaximized ? restoredHeight : maximizedPercent);
  };
  const sizeLabel = store.t(isMaximized ? labels.restore : labels.maximize);
  const [forwarded] = [...tabs.workstation.ports.listeners].find(([, { kind }]) => kind === 'port-forward') ?? [];
  return (
    <>
      <ResizeHandle label={store.t(labels.resize)} percent={height} onResize={setHeight} />
      <div class="bar">
        <TabButtons store={store} tabs={tabs} add={() => screens.current && tabs.add(screens.current).focus()} />
        <button aria-label={sizeLabel} title={sizeLabel} onClick={toggleSize}>
          <Icon name={isMaximized ? 'down' : 'up'} />
        </button>
        <button
          aria-label={store.t(labels.close)}
          title={store.t(labels.close)}
          onClick={() => tabs.active?.session.close()}
        >
          <Icon name="close" />
        </button>
      </div>
      <div class="screens" ref={screens} data-busy={tabs.active?.command !== undefined} />
      <div class="touch-keys">
        {touchKeys.map(([label, keys]) => (
          // Preventing the default keeps the focus, and with it the keyboard, in the terminal.
          <button
            onPointerDown={(event) => event.preventDefault()}
            onClick={() => tabs.active?.session.tty.receive(keys)}
          >
            {label}
          </button>
        ))}
      </div>
      {forwarded !== undefined && (
        <WebPreview key={forwarded} store={store} ports={tabs.workstation.ports} port={forwarded} />
      )}
    </>
  );
}
