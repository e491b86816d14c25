/** Browsers that know this let a page start no script whose address has not been looked at. */
declare const trustedTypes:
  | {
      createPolicy(
        name: string,
        rules: { readonly createScriptURL: (address: string) => string },
      ): { createScriptURL(address: string): string };
    }
  | undefined;

/** The address of a script of this page's own folder. Throws for any other. */
export function trustedScript(address: URL): string {
  const folder = new URL('.', document.baseURI).href;
  const check = (text: string): string => {
    if (text.startsWith(folder)) return text;
    throw new Error(`not a script of this page: ${text}`);
  };
  if (typeof trustedTypes === 'undefined') return check(address.href);
  return trustedTypes.createPolicy('own-scripts', { createScriptURL: check }).createScriptURL(address.href);
}
