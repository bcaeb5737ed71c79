/** The Lab: its words, its styles and its screens, which are loaded when somebody goes there. */

import { html } from 'lit';
import type { LabDoor } from '../lab.js';
import type { Lessons } from '../lesson/lessons.js';
import { addWords } from '../locale.js';
import { codesEn } from '../locale/lab/codes.en.js';
import { codesZhHans } from '../locale/lab/codes.zh-Hans.js';
import { labEn } from '../locale/lab/en.js';
import { labZhHans } from '../locale/lab/zh-Hans.js';
import { defineElements } from '../screen/define.js';
import { LAB_SCREENS, labPage } from '../screen/lab/page.js';
import styles from '../style/lab.css?inline';
import { LabSession } from './session.js';

export class LabHome {
  readonly session: LabSession;
  readonly style = new CSSStyleSheet();
  /** Missing until somebody takes one. */
  lessons: Lessons | undefined;

  constructor(door: LabDoor) {
    addWords({ en: { ...labEn, ...codesEn }, 'zh-Hans': { ...labZhHans, ...codesZhHans } });
    defineElements(LAB_SCREENS);
    this.style.replaceSync(styles);
    this.session = new LabSession(door);
  }

  /** The hash that leads back to what `home` shows. */
  addressOf(home: 'lab' | 'lessons'): string {
    return home === 'lab' ? this.session.address : (this.lessons?.address ?? '#lessons');
  }

  /** With the first address that names them. Calls `watcher` when they change. */
  async loadLessons(watcher: () => void): Promise<Lessons> {
    const { Lessons, lessonStyles } = await import('../lesson/lessons.js');
    if (!this.lessons) {
      this.lessons = new Lessons(this.session);
      this.lessons.watch(watcher);
      this.style.replaceSync(`${styles}\n${lessonStyles}`);
    }
    return this.lessons;
  }

  /** Nothing as long as it is being loaded. */
  shown(home: 'lab' | 'lessons') {
    const main = home === 'lab' ? labPage(this.session) : this.lessons?.shown();
    return main && { state: html`<ottla-lab-state .lab=${this.session}></ottla-lab-state>`, main };
  }
}
