import { html } from 'lit';
import { topicsEn } from '../../locale/topics/en.js';
import { topicsZhHans } from '../../locale/topics/zh-Hans.js';
import styles from '../../style/topics.css?inline';
import type { LoadedScreen } from '../screens.js';
import { TopicForm } from './topic-form.js';
import { TopicHead } from './topic-head.js';
import { TopicList } from './topic-list.js';

export const screen: LoadedScreen = {
  words: { en: topicsEn, 'zh-Hans': topicsZhHans },
  styles: [styles],
  async firstField(shown) {
    const form = shown.querySelector<TopicForm>('ottla-topic-form');
    await form?.updateComplete;
    return form?.querySelector('input') ?? null;
  },
  elements: { 'ottla-topic-form': TopicForm, 'ottla-topic-head': TopicHead, 'ottla-topic-list': TopicList },
  show: session => html`
    <div class="columns inner">
      <div class="column">
        <ottla-topic-list .session=${session}></ottla-topic-list>
        <ottla-topic-head .session=${session}></ottla-topic-head>
      </div>
      <ottla-topic-form .session=${session}></ottla-topic-form>
    </div>
  `,
};
