import { useEffect, useRef, useState } from 'preact/hooks';
import type { SimulatedResponse } from '../../../../libraries/simulator/http.ts';
import type { LocalPorts } from '../../../playground/terminal/local-ports.ts';
import type { Store } from '../store.ts';

/** With Trusted Types, a browser accepts HTML only from a policy. */
declare const trustedTypes:
  | {
      createPolicy(
        name: string,
        rules: { readonly createHTML: (text: string) => string },
      ): { createHTML(text: string): string };
    }
  | undefined;

// The sandboxed frame runs no scripts, and inherits the dashboard's Content-Security-Policy.
const documents =
  typeof trustedTypes === 'undefined'
    ? undefined
    : trustedTypes.createPolicy('container-responses', { createHTML: (text) => text });

/** Renders a container's HTML. Styles become constructed style sheets, and links are handled by `follow`. */
function Frame({ text, follow }: { readonly text: string; readonly follow: (link: string) => void }) {
  const frame = useRef<HTMLIFrameElement>(null);
  useEffect(() => {
    if (frame.current !== null) frame.current.srcdoc = documents?.createHTML(text) ?? text;
  }, [text]);
  const onLoad = (): void => {
    const inner = frame.current?.contentDocument;
    const Sheet = inner?.defaultView?.CSSStyleSheet;
    if (!inner || !Sheet) return;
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

interface WebPreviewProps {
  readonly store: Store;
  readonly ports: LocalPorts;
  readonly port: number;
}

/** A small browser for the ports of `kubectl port-forward`, which exist only inside the terminal. */
export function WebPreview({ store, ports, port }: WebPreviewProps) {
  const [address, setAddress] = useState(`http://localhost:${port}/`);
  const [response, setResponse] = useState<SimulatedResponse | 'refused'>();
  const field = useRef<HTMLInputElement>(null);
  const open = (target: string): void => {
    const url = URL.parse(target, address);
    if (url === null) return;
    setAddress(url.href);
    const listener = ['localhost', '127.0.0.1'].includes(url.hostname)
      ? ports.listeners.get(Number(url.port || 80))
      : undefined;
    const request = { method: 'GET', path: url.pathname + url.search, headers: {} };
    if (listener?.kind !== 'port-forward') setResponse('refused');
    else listener.handle(request, new AbortController().signal).then(setResponse, () => setResponse('refused'));
  };
  useEffect(() => open(address), []);
  // The input is uncontrolled, so that redraws do not overwrite what the user is typing.
  useEffect(() => {
    if (field.current !== null) field.current.value = address;
  }, [address]);
  const submit = (event: Event): void => {
    event.preventDefault();
    const typed = field.current?.value.trim() ?? '';
    if (typed !== '') open(/^https?:/.test(typed) ? typed : `http://${typed}`);
  };
  return (
    <section class="web-preview" aria-label={store.t({ en: 'Browser', ko: '브라우저' })}>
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
      {response === 'refused' && <p>{store.t({ en: 'Connection refused.', ko: '연결이 거부되었습니다.' })}</p>}
      {typeof response === 'object' &&
        (response.type?.startsWith('text/html') ? (
          <Frame text={response.body} follow={open} />
        ) : (
          <pre>{response.body}</pre>
        ))}
    </section>
  );
}
