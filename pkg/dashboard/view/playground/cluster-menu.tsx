import { useEffect, useRef, useState } from 'preact/hooks';
import type { WorkerClient } from '../../source/playground/worker-client.ts';
import type { Language, Text } from '../../model/language.ts';
import { Icon } from '../icon.tsx';
import type { Store } from '../store.ts';
import { linkTo } from './linked-cluster.ts';

const hourMs = 3_600_000;

/** Programs that people write to one another with cut longer addresses, or take them for something else. */
const lettersMax = 8000;

const words = {
  title: { en: 'This cluster', ko: '이 클러스터' },
  hour: { en: 'An hour later', ko: '한 시간 뒤' },
  day: { en: 'A day later', ko: '하루 뒤' },
  link: { en: 'Link to this state', ko: '이 상태의 링크' },
  copy: { en: 'Copy', ko: '복사' },
  copied: { en: 'Copied', ko: '복사됨' },
  whole: {
    en: 'It holds all that was made here, Secrets too.',
    ko: '여기서 만든 모든 것이 들어 있습니다. 시크릿도 포함됩니다.',
  },
  long: { en: 'Some programs cut links as long as this one.', ko: '이렇게 긴 링크는 일부 프로그램에서 잘립니다.' },
  over: { en: 'Start over', ko: '처음부터 다시' },
  sure: { en: 'Delete everything?', ko: '모두 삭제할까요?' },
} as const satisfies Readonly<Record<string, Text>>;

const dateTextOf = (language: Language): Intl.DateTimeFormat =>
  new Intl.DateTimeFormat(language, { dateStyle: 'full', timeStyle: 'short' });
const dateTexts: Readonly<Record<Language, Intl.DateTimeFormat>> = { en: dateTextOf('en'), ko: dateTextOf('ko') };

function Link({ store, address }: { readonly store: Store; readonly address: string }) {
  const [copied, setCopied] = useState(false);
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => field.current?.select(), [address]);
  const copy = (): void => {
    // Without HTTPS, browsers have no clipboard; the text is selected.
    field.current?.select();
    void navigator.clipboard?.writeText(address).then(() => setCopied(true));
  };
  return (
    <div class="link">
      <input ref={field} readOnly value={address} aria-label={store.t(words.link)} />
      <button class="primary" onClick={copy}>
        {store.t(copied ? words.copied : words.copy)}
      </button>
      <p>
        {store.t(words.whole)} {address.length > lettersMax && store.t(words.long)}
      </p>
    </div>
  );
}

/** What only a cluster in a tab can do: jump in time, become a link, and begin anew. */
export function ClusterMenu({ store, line }: { readonly store: Store; readonly line: WorkerClient }) {
  const [busy, setBusy] = useState(false);
  const [asked, setAsked] = useState(false);
  const [address, setAddress] = useState<string>();
  const [problem, setProblem] = useState<string>();
  const menu = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    line.ask('ready', undefined).catch((cause: Error) => setProblem(cause.message));
  }, [line]);
  const work = (start: () => Promise<unknown>) => (): void => {
    setBusy(true);
    setAsked(false);
    setProblem(undefined);
    start()
      .catch((cause: Error) => setProblem(cause.message))
      .finally(() => setBusy(false));
  };
  const advance = (ms: number) =>
    work(async () => {
      store.update({ time: undefined });
      await line.ask('advance', { ms });
    });
  const close = (): void => {
    if (menu.current !== null) menu.current.open = false;
    setAsked(false);
    setAddress(undefined);
  };
  useEffect(() => {
    const leave = ({ target }: Event): void => {
      if (menu.current?.open === true && !menu.current.contains(target as Node)) close();
    };
    for (const event of ['pointerdown', 'focusin']) document.addEventListener(event, leave);
    return () => {
      for (const event of ['pointerdown', 'focusin']) document.removeEventListener(event, leave);
    };
  }, []);
  const startOver = work(async () => {
    await line.ask('startOver', undefined);
    close();
  });
  return (
    <details class="tab-menu" ref={menu} onKeyDown={({ key }) => key === 'Escape' && close()}>
      <summary class="tool">
        <Icon name="clock" />
        <span>{store.t(words.title)}</span>
      </summary>
      <div>
        <p>{dateTexts[store.state.language].format(store.source.now())}</p>
        <button disabled={busy} onClick={advance(hourMs)}>
          {store.t(words.hour)}
        </button>
        <button disabled={busy} onClick={advance(24 * hourMs)}>
          {store.t(words.day)}
        </button>
        <button disabled={busy} onClick={work(async () => setAddress(linkTo(await line.ask('link', undefined))))}>
          {store.t(words.link)}
        </button>
        {address !== undefined && <Link store={store} address={address} />}
        <button disabled={busy} class={asked ? 'bad' : ''} onClick={asked ? startOver : () => setAsked(true)}>
          {store.t(asked ? words.sure : words.over)}
        </button>
        {problem !== undefined && <p role="alert">{problem}</p>}
      </div>
    </details>
  );
}
