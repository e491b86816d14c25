import { HtmlLinks } from './html-links.ts';
import { linkTarget } from './link-target.ts';

const page = {
  prefix: '/api/v1/namespaces/n/pods/http:p:80/proxy',
  backendHosts: ['10.0.0.1:80', '10.0.0.1'],
  requestHost: 'api:6443',
};

test.each([
  ['/', `${page.prefix}/`],
  ['/a/b/?c=/d#/e', `${page.prefix}/a/b/?c=/d#/e`],
  ['/a%2Fb', `${page.prefix}/a%2Fb`],
  ['/../../x', `${page.prefix}/x`],
  ['a/b', 'a/b'],
  ['#top', '#top'],
  ['', ''],
  ['javascript:go("/a")', 'javascript:go("/a")'],
  ['mailto:/a', 'mailto:/a'],
  ['//cdn.example/a', '//cdn.example/a'],
  ['https://elsewhere/a', 'https://elsewhere/a'],
  ['http://10.0.0.1/a', `${page.prefix}/a`],
  ['http://10.0.0.1:80/a', `${page.prefix}/a`],
  ['https://api:6443/a', `https://api:6443${page.prefix}/a`],
  [`${page.prefix}/a`, `${page.prefix}/a`],
  [`${page.prefix}-not/a`, `${page.prefix}${page.prefix}-not/a`],
])('the link %s leads to %s', (link, target) => expect(linkTarget(link, page)).toBe(target));

/** Puts links in brackets, to show which text was recognized as a link. */
function change(html: string, chunk: number): string {
  const links = new HtmlLinks((link) => `[${link}]`);
  let out = '';
  for (let i = 0; i < html.length; i += chunk) out += links.write(html.slice(i, i + chunk));
  return out + links.end();
}

describe('links of a page, split anywhere', () => {
  test.each([
    ['<a href="/x">t</a>', '<a href="[/x]">t</a>'],
    ['<A title="a > b" HREF = \'/x\' id=1>t</A>', '<A title="a > b" HREF = \'[/x]\' id=1>t</A>'],
    ['<a href=/x>t</a><a href=/y/ >t', '<a href=[/x]>t</a><a href=[/y/] >t'],
    ['<img src="a" longdesc="b" alt="c"/>', '<img src="[a]" longdesc="[b]" alt="c"/>'],
    ['<base href="/"><form action="/f" method=post>', '<base href="[/]"><form action="[/f]" method=post>'],
    ['<p src="x" href>1 < 2 && 3 > 2 <', '<p src="x" href>1 < 2 && 3 > 2 <'],
    ['<!-- <a href="x"> --><a href="y">', '<!-- <a href="x"> --><a href="[y]">'],
    [
      '<script src="s">"<a href=\'x\'>"</SCRIPT><a href="y">',
      '<script src="[s]">"<a href=\'x\'>"</SCRIPT><a href="[y]">',
    ],
    ['<!doctype html><a href="unfinished', '<!doctype html><a href="unfinished'],
  ])('%s', (html, changed) => {
    for (const chunk of [1, 2, 5, html.length]) expect(change(html, chunk)).toBe(changed);
  });

  test('a tag beyond the limit is forwarded unchanged, and later tags are parsed again', () => {
    const image = `<img alt="${'x'.repeat(40_000)}">`;
    expect(change(`${image}<a href="/x">`, 1000)).toBe(`${image}<a href="[/x]">`);
  });
});
