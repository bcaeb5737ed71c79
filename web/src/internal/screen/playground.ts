/** Which parts the page shows, and in which order a reader and the keyboard meet them. */

import { html, nothing, type TemplateResult } from 'lit';
import type { Home } from '../home.js';
import { text } from '../locale.js';
import type { Session } from '../session.js';
import type { ScreenId } from './screens.js';

/** A home of the page: what the bar above says of it, how one gets about in it, and what is shown. */
interface Shown {
  state: TemplateResult;
  way?: TemplateResult | typeof nothing;
  main: TemplateResult;
}

interface Bar {
  home: Home;
  /** Where each home is found. */
  addresses: Partial<Record<Home, string>>;
}

/** By the latest of what the page calls. Much works without it, so nobody is sent away. */
const isOldBrowser = () => !('any' in AbortSignal);

export function playground({ home, addresses }: Bar, { state, way = nothing, main }: Shown) {
  return html`
    <ottla-top-bar .home=${home} .addresses=${addresses} .state=${state}></ottla-top-bar>
    ${isOldBrowser() ? html`<aside class="banner" id="old-browser">${text('page.old-browser')}</aside>` : nothing}
    <div class="home" data-home=${home}>
      ${way}
      <main>${main}</main>
    </div>
    <footer>
      <p>${text('page.footer')}</p>
    </footer>
  `;
}

export function live(session: Session, at: ScreenId): Shown {
  const isRunning = session.life.at === 'running';
  return {
    state: html`<ottla-cluster-state .session=${session}></ottla-cluster-state>`,
    way: isRunning ? html`<ottla-screen-list .at=${at} .topic=${session.topic}></ottla-screen-list>` : nothing,
    main: html`
      <ottla-notice-list .notices=${session.notices}></ottla-notice-list>
      <ottla-life .session=${session}></ottla-life>
      ${isRunning ? html`<ottla-screen .session=${session} .at=${at}></ottla-screen>` : nothing}
    `,
  };
}
