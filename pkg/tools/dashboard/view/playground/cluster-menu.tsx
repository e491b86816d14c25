import { useEffect, useRef, useState } from 'preact/hooks';
import type { WorkerClient } from '../../source/playground/worker-client.ts';
import type { Language, Text } from '../../../diagnosis/model/language.ts';
import { Icon } from '../icon.tsx';
import type { Store } from '../store.ts';
import { linkTo } from './shared-link.ts';

const hourMs = 3_600_000;

/** Chat and mail applications may truncate longer URLs. */
const linkLengthMax = 8000;

const labels = {
  title: { en: 'This cluster', ko: '이 클러스터' },
  hour: { en: 'Skip ahead 1 hour', ko: '1시간 건너뛰기' },
  day: { en: 'Skip ahead 1 day', ko: '1일 건너뛰기' },
  link: { en: 'Share a link', ko: '링크 공유' },
  copy: { en: 'Copy', ko: '복사' },
  copied: { en: 'Copied', ko: '복사됨' },
  contents: {
    en: 'The link contains every object in the cluster, including Secrets.',
    ko: '링크에는 시크릿을 포함한 클러스터의 모든 오브젝트가 들어 있습니다.',
  },
  long: { en: 'Some applications truncate links of this length.', ko: '이렇게 긴 링크는 일부 프로그램에서 잘립니다.' },
  reset: { en: 'Reset cluster', ko: '클러스터 초기화' },
  confirmReset: { en: 'Delete everything?', ko: '모두 삭제할까요?' },
} as const satisfies Readonly<Record<string, Text>>;

const dateFormat = (language: Language): Intl.DateTimeFormat =>
  new Intl.DateTimeFormat(language, { dateStyle: 'full', timeStyle: 'short' });
const dateFormats: Readonly<Record<Language, Intl.DateTimeFormat>> = { en: dateFormat('en'), ko: dateFormat('ko') };

function Link({ store, url }: { readonly store: Store; readonly url: string }) {
  const [copied, setCopied] = useState(false);
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => field.current?.select(), [url]);
  const copy = (): void => {
    // Insecure contexts have no clipboard API, so select the text as a fallback.
    field.current?.select();
    void navigator.clipboard?.writeText(url).then(() => setCopied(true));
  };
  return (
    <div class="link">
      <input ref={field} readOnly value={url} aria-label={store.t(labels.link)} />
      <button class="primary" onClick={copy}>
        {store.t(copied ? labels.copied : labels.copy)}
      </button>
      <p>
        {store.t(labels.contents)} {url.length > linkLengthMax && store.t(labels.long)}
      </p>
    </div>
  );
}

/** The playground's menu: skip ahead in time, share a link, or reset the cluster. */
export function ClusterMenu({ store, worker }: { readonly store: Store; readonly worker: WorkerClient }) {
  const [busy, setBusy] = useState(false);
  const [confirming, setConfirming] = useState(false);
  const [url, setUrl] = useState<string>();
  const [error, setError] = useState<string>();
  const menu = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    worker.call('ready', undefined).catch((cause: Error) => setError(cause.message));
  }, [worker]);
  const action = (start: () => Promise<unknown>) => (): void => {
    setBusy(true);
    setConfirming(false);
    setError(undefined);
    start()
      .catch((cause: Error) => setError(cause.message))
      .finally(() => setBusy(false));
  };
  const advance = (ms: number) =>
    action(async () => {
      store.update({ time: undefined });
      await worker.call('advance', { ms });
    });
  const close = (): void => {
    if (menu.current !== null) menu.current.open = false;
    setConfirming(false);
    setUrl(undefined);
  };
  useEffect(() => {
    const closeIfOutside = ({ target }: Event): void => {
      if (menu.current?.open === true && !menu.current.contains(target as Node)) close();
    };
    for (const event of ['pointerdown', 'focusin']) document.addEventListener(event, closeIfOutside);
    return () => {
      for (const event of ['pointerdown', 'focusin']) document.removeEventListener(event, closeIfOutside);
    };
  }, []);
  useEffect(() => {
    // The listener is on the document, because a button loses the focus while it is disabled.
    const closeOnEscape = (event: KeyboardEvent): void => {
      if (event.key !== 'Escape' || menu.current?.open !== true) return;
      // The dashboard's shortcut would also close the sidebar.
      event.stopPropagation();
      close();
      menu.current.querySelector('summary')?.focus();
    };
    document.addEventListener('keydown', closeOnEscape);
    return () => document.removeEventListener('keydown', closeOnEscape);
  }, []);
  const reset = action(async () => {
    await worker.call('reset', undefined);
    close();
  });
  return (
    <details class="cluster-menu" ref={menu}>
      <summary class="tool" title={store.t(labels.title)}>
        <Icon name="clock" />
        <span>{store.t(labels.title)}</span>
      </summary>
      <div>
        <p>{dateFormats[store.state.language].format(store.source.now())}</p>
        <button disabled={busy} onClick={advance(hourMs)}>
          {store.t(labels.hour)}
        </button>
        <button disabled={busy} onClick={advance(24 * hourMs)}>
          {store.t(labels.day)}
        </button>
        <button disabled={busy} onClick={action(async () => setUrl(linkTo(await worker.call('link', undefined))))}>
          {store.t(labels.link)}
        </button>
        {url !== undefined && <Link store={store} url={url} />}
        <button
          disabled={busy}
          class={confirming ? 'bad' : ''}
          onClick={confirming ? reset : () => setConfirming(true)}
        >
          {store.t(confirming ? labels.confirmReset : labels.reset)}
        </button>
        {error !== undefined && <p role="alert">{error}</p>}
      </div>
    </details>
  );
}
