import { decodeText } from '../../../../base/files/decode-text.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import type { Store } from '../store.ts';

const labels = {
  upload: { en: 'Load a local file', ko: '로컬 파일 불러오기' },
  cancel: { en: 'Cancel', ko: '취소' },
  save: { en: 'Save and close', ko: '저장 후 닫기' },
  keys: { en: 'Ctrl+S saves, Esc cancels, Tab indents.', ko: 'Ctrl+S 저장, Esc 취소, Tab 들여쓰기' },
} as const satisfies Readonly<Record<string, Text>>;

function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  properties: Partial<HTMLElementTagNameMap[Tag]>,
): HTMLElementTagNameMap[Tag] {
  const created = document.createElement(tag);
  Object.assign(created, properties);
  return created;
}

/** Tab inserts two spaces and Enter keeps the indentation, as YAML needs. Shift+Tab still moves the focus. */
function indent(event: KeyboardEvent, area: HTMLTextAreaElement): void {
  if (event.shiftKey || event.isComposing || (event.key !== 'Tab' && event.key !== 'Enter')) return;
  event.preventDefault();
  const line = area.value.slice(area.value.lastIndexOf('\n', area.selectionStart - 1) + 1, area.selectionStart);
  // Unlike setRangeText, this keeps the undo history.
  document.execCommand('insertText', false, event.key === 'Tab' ? '  ' : `\n${/^ */.exec(line)?.[0] ?? ''}`);
}

function uploadInput(label: string, area: HTMLTextAreaElement): HTMLInputElement {
  const input = element('input', { type: 'file', ariaLabel: label });
  input.onchange = () => {
    input.setCustomValidity('');
    input.files?.[0]
      ?.arrayBuffer()
      .then((bytes) => (area.value = decodeText(new Uint8Array(bytes))))
      .catch(({ message }: Error) => {
        input.setCustomValidity(message);
        input.reportValidity();
      });
  };
  return input;
}

/** Edits a text in a modal dialog. Resolves with undefined if the user cancels or the signal aborts. */
export function openEditor(
  store: Store,
  title: string,
  text: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const dialog = element('dialog', { className: 'editor', ariaLabel: title });
  const area = element('textarea', {
    value: text,
    spellcheck: false,
    wrap: 'off',
    autocapitalize: 'off',
    ariaLabel: title,
  });
  const cancel = (): void => dialog.close();
  const save = (): void => dialog.close('save');
  const footer = element('footer', {});
  footer.append(
    uploadInput(store.t(labels.upload), area),
    element('button', { textContent: store.t(labels.cancel), className: 'secondary', onclick: cancel }),
    element('button', { textContent: store.t(labels.save), className: 'primary', onclick: save }),
  );
  area.onkeydown = (event) => indent(event, area);
  dialog.onkeydown = (event) => {
    // The dashboard's shortcuts must not see these keys.
    event.stopPropagation();
    if (event.key !== 's' || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    save();
  };
  dialog.append(
    element('h2', { textContent: title }),
    element('small', { textContent: store.t(labels.keys) }),
    area,
    footer,
  );
  document.body.append(dialog);
  dialog.showModal();
  area.setSelectionRange(0, 0);
  signal.addEventListener('abort', cancel, { once: true });
  return new Promise((resolve) => {
    dialog.onclose = () => {
      signal.removeEventListener('abort', cancel);
      dialog.remove();
      resolve(dialog.returnValue === 'save' ? area.value : undefined);
    };
  });
}
