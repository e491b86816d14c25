import { decodeText } from '../../../base/decode-text.ts';

/** Lets somebody write or paste a text, or choose a file. Undefined if they close it. */
export function askText(
  title: string,
  text: string,
  say: (en: string, ko: string) => string,
): Promise<string | undefined> {
  const dialog = document.createElement('dialog');
  dialog.className = 'ask';
  const heading = document.createElement('h2');
  heading.textContent = title;
  const area = document.createElement('textarea');
  area.value = text;
  area.spellcheck = false;
  area.setAttribute('aria-label', title);
  const file = document.createElement('input');
  file.type = 'file';
  file.setAttribute('aria-label', say('Choose a file', '파일 선택'));
  file.onchange = () => {
    file.setCustomValidity('');
    file.files?.[0]
      ?.arrayBuffer()
      .then((bytes) => (area.value = decodeText(new Uint8Array(bytes))))
      .catch(({ message }: Error) => {
        file.setCustomValidity(message);
        file.reportValidity();
      });
  };
  const buttonOf = (label: string, answer: string): HTMLButtonElement => {
    const button = document.createElement('button');
    button.textContent = label;
    button.className = answer === '' ? 'plain' : 'primary';
    button.onclick = () => dialog.close(answer);
    return button;
  };
  const row = document.createElement('div');
  row.append(file, buttonOf(say('Cancel', '취소'), ''), buttonOf(say('Use this text', '이 텍스트 사용'), 'use'));
  dialog.append(heading, area, row);
  document.body.append(dialog);
  dialog.showModal();
  return new Promise((resolve) => {
    dialog.onclose = () => {
      dialog.remove();
      resolve(dialog.returnValue === 'use' ? area.value : undefined);
    };
  });
}
