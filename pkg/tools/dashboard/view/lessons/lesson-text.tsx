import type { ComponentChildren } from 'preact';

/** Renders the text between backticks as code. With `onCommand`, commands become buttons. */
export const lessonText = (text: string, onCommand?: (command: string) => void): ComponentChildren =>
  text.split('`').map((part, index) => {
    if (index % 2 === 0) return part;
    if (onCommand === undefined || !/^(?:kubectl|vi) /.test(part)) return <code key={index}>{part}</code>;
    return (
      <button key={index} class="hint-command" onClick={() => onCommand(part)}>
        <code>{part}</code>
      </button>
    );
  });
