import { useEffect, useRef, useState } from 'preact/hooks';
import type { Store } from '../store.ts';
import type { ForwardedPorts, WebAnswer } from './forwarded-ports.ts';

/** Browsers that know this take no plain text as a document. */
declare const trustedTypes:
  | {
      createPolicy(
        name: string,
        rules: { readonly createHTML: (text: string) => string },
      ): { createHTML(text: string): string };
    }
  | undefined;

// The frame runs no scripts, and has the page's own security policy.
const documents =
  typeof trustedTypes === 'undefined'
    ? undefined
    : trustedTypes.createPolicy('answers-of-containers', { createHTML: (text) => text });

/** Shows a container's page. Its styles come by the way that the page's security policy leaves, and its links stay inside. */
function Frame({ text, follow }: { readonly text: string; readonly follow: (link: string) => void }) {
  const frame = useRef<HTMLIFrameElement>(null);
  useEffect(() => {
    if (frame.current !== null) frame.current.srcdoc = documents?.createHTML(text) ?? text;
  }, [text]);
  const onLoad = (): void => {
    const { contentDocument: inner, contentWindow: realm } = frame.current ?? {};
    if (inner === null || inner === undefined) return;
    const { CSSStyleSheet: Sheet } = realm as unknown as { readonly CSSStyleSheet: typeof CSSStyleSheet };
    inner.adoptedStyleSheets = [...inner.querySelectorAll('style')].map((style) => {
      const sheet = new Sheet();
      sheet.replaceSync(style.textContent);
      return sheet;
    });
    inner.addEventListener('click', (event) => {
      const link = (event.target as Element).closest('a')?.getAttribute('href');
      event.preventDefault();
      if (link !== null && link !== undefined) follow(link);
    });
  };
  return <iframe ref={frame} title="localhost" sandbox="allow-same-origin" onLoad={onLoad} />;
}

/** A browser for the ports that `kubectl port-forward` has opened: no other one reaches them. */
export function Browser({ store, ports }: { readonly store: Store; readonly ports: ForwardedPorts }) {
  const [address, setAddress] = useState(`http://localhost:${ports.ports[0]?.local ?? 80}/`);
  const [answer, setAnswer] = useState<WebAnswer | 'none'>();
  const field = useRef<HTMLInputElement>(null);
  const open = (target: string): void => {
    const url = URL.parse(/^https?:/.test(target) ? target : new URL(target, address).href);
    if (url === null) return;
    setAddress(url.href);
    ports.ask(url, new AbortController().signal).then(
      (found) => setAnswer(found ?? 'none'),
      () => setAnswer('none'),
    );
  };
  useEffect(() => open(address), [ports]);
  // Other changes of the page leave alone what is being typed.
  useEffect(() => {
    if (field.current !== null) field.current.value = address;
  }, [address]);
  const submit = (event: Event): void => {
    event.preventDefault();
    const typed = field.current?.value.trim() ?? '';
    if (typed !== '') open(/^https?:/.test(typed) ? typed : `http://${typed}`);
  };
  return (
    <section class="browser" aria-label={store.t({ en: 'Browser', ko: '브라우저' })}>
      <form onSubmit={submit}>
        <input
          ref={field}
          aria-label={store.t({ en: 'Address', ko: '주소' })}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
        />
        <button class="plain">{store.t({ en: 'Open', ko: '열기' })}</button>
      </form>
      {answer === 'none' && (
        <p>{store.t({ en: 'Nothing answers at this address.', ko: '이 주소에서 응답하는 것이 없습니다.' })}</p>
      )}
      {answer !== undefined && answer !== 'none' && answer.type === 'text/html' && (
        <Frame text={answer.text} follow={open} />
      )}
      {answer !== undefined && answer !== 'none' && answer.type !== 'text/html' && <pre>{answer.text}</pre>}
    </section>
  );
}
