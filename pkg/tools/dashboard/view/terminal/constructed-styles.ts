/** An inert element whose text becomes a constructed style sheet, which the Content-Security-Policy allows. */
function styleElement(): HTMLElement {
  const sheet = new CSSStyleSheet();
  const element = document.createElement('template');
  document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
  return Object.defineProperties(element, {
    textContent: {
      set(css: string) {
        sheet.replaceSync(css);
      },
    },
    remove: { value: () => (document.adoptedStyleSheets = document.adoptedStyleSheets.filter((one) => one !== sheet)) },
  });
}

/**
 * Runs `action` with constructed style sheets in place of the `<style>` elements that it creates.
 * The `documentOverride` option of xterm.js is not enough, because its scrollbar ignores it.
 */
export function withConstructedStyles(action: () => void): void {
  const create = document.createElement.bind(document);
  Object.assign(document, { createElement: (tag: string) => (tag === 'style' ? styleElement() : create(tag)) });
  try {
    action();
  } finally {
    Reflect.deleteProperty(document, 'createElement');
  }
}
