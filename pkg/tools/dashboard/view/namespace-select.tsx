import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { byName } from '../../diagnosis/model/by-name.ts';
import { listCollection } from '../source/collection.ts';
import { labels } from './labels.ts';
import type { Store } from './store.ts';

const namespaces = { group: '', version: 'v1', plural: 'namespaces', kind: 'Namespace', namespaced: false };

/** The value of the option that lets the user type a name. It is not a valid namespace name. */
const other = '…';

/** Selects the namespace of all views. A user who cannot list namespaces can type a name. */
export function NamespaceSelect({ store }: { readonly store: Store }) {
  const [listed, setListed] = useState<readonly string[]>([]);
  const [isTyping, setTyping] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  const { transport, identity, connection } = store.source;
  const { isReady, namespace: onlyNamespace } = connection();
  const refresh = async (): Promise<void> => {
    if (transport === undefined) return setListed([]);
    const signal = new AbortController().signal;
    const result = await listCollection(transport, { resource: namespaces }, signal).catch(() => undefined);
    if (typeof result === 'object') setListed(result.objects.map(([, { metadata }]) => metadata.name ?? ''));
  };
  useEffect(() => void (isReady && refresh()), [transport, isReady]);
  useEffect(() => input.current?.focus(), [isTyping]);
  const { workloads } = store.snapshot().model;
  const home = identity?.()?.namespace;
  const names = useMemo(() => {
    const all = [...listed, ...workloads.map(({ namespace }) => namespace), store.scope, home ?? ''];
    return [...new Set(all)].filter((name) => name !== '').sort(byName);
  }, [listed, workloads, store.scope, home]);
  const select = (scope: string): void => {
    setTyping(scope === other);
    if (scope !== other) store.update({ scope });
  };
  const label = store.t(labels.namespace);
  if (isTyping)
    return (
      <form
        class="namespace"
        onSubmit={(event) => {
          event.preventDefault();
          select(input.current?.value ?? '');
        }}
      >
        <input
          ref={input}
          aria-label={label}
          placeholder={label}
          pattern="[a-z0-9]([a-z0-9\-]*[a-z0-9])?"
          autocapitalize="off"
          required
          onKeyDown={({ key }) => key === 'Escape' && setTyping(false)}
          onBlur={() => setTyping(false)}
        />
      </form>
    );
  return (
    <select
      class="namespace"
      aria-label={label}
      title={label}
      value={store.scope}
      onFocus={() => void refresh()}
      onChange={({ currentTarget }) => select(currentTarget.value)}
    >
      {onlyNamespace === undefined && (
        <option value="">{store.t({ en: 'All namespaces', ko: '모든 네임스페이스' })}</option>
      )}
      {names.map((name) => (
        <option key={name} value={name}>
          {name}
        </option>
      ))}
      {transport && <option value={other}>{store.t({ en: 'Type a name…', ko: '이름 입력…' })}</option>}
    </select>
  );
}
