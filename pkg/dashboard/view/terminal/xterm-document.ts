/** An inert element whose text becomes a constructed style sheet, which the Content-Security-Policy allows. */
function styleElement(): HTMLElement {
  const sheet = new CSSStyleSheet();
  const element = document.createElement('template');
  document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
  return Object.defineProperties(element, {
    textContent: { set: (css: string) => sheet.replaceSync(css) },
    remove: { value: () => (document.adoptedStyleSheets = document.adoptedStyleSheets.filter((one) => one !== sheet)) },
  });
}

/** The document for xterm.js, which would otherwise insert `<style>` elements that the policy blocks. */
export const xtermDocument = new Proxy(document, {
  get: (target, name) => {
    if (name === 'createElement')
      return (tag: string) => (tag === 'style' ? styleElement() : target.createElement(tag));
    const value: unknown = Reflect.get(target, name);
    return typeof value === 'function' ? (value.bind(target) as unknown) : value;
  },
});
