<script setup lang="ts" generic="O, A, S">
/**
 * The wrapper around every demo: narration, time travel, a replay link and the equivalent code. The demo is the default
 * slot, and positions its goals itself.
 */
import { computed, onBeforeUnmount, onMounted, ref } from 'vue';
import CollapsibleSection from './CollapsibleSection.vue';
import CopyButton from './CopyButton.vue';
import { counted } from './format.ts';
import HistoryTree from './HistoryTree.vue';
import { line, pathTo, START } from './history.ts';
import type { Demo } from './run.ts';
import SpeedSelect from './SpeedSelect.vue';
import { useKeptFocus } from './use-kept-focus.ts';
import type { Play } from './use-play.ts';
import type { RunInPage } from './use-run.ts';
import { useSize } from './use-size.ts';

const props = defineProps<{
  demo: Demo<O, A, S>;
  run: RunInPage<O, A, S>;
  /** A program that reproduces the run with the package. */
  code: string;
  /** The program's title. Default: “The same in code”. */
  codeTitle?: string;
  /** A sentence on anything that the link leaves out. */
  linkNote?: string;
  /** For demos that can play automatically. */
  play?: Play<A>;
  /** Text that replaces the run's narration. */
  caption?: string | undefined;
  /** Text that replaces the event counter. */
  position?: string | undefined;
}>();

const event = computed(() => pathTo(props.run.history.value).length);
const length = computed(() => line(props.run.history.value).length);
const canGoBack = computed(() => props.run.history.value.at !== START);
const hasNext = computed(() => props.play?.hasNext.value ?? event.value < length.value);
const forward = (): void => (props.play ?? props.run).forward();
const back = (): void => (props.play ?? props.run).back();
const counter = computed(() => {
  if (event.value > 0) return `Event ${event.value} of ${length.value}`;
  return length.value === 0 ? 'The start' : `The start of ${length.value}`;
});
/** At the start of a loaded solution, show instructions instead of the introduction. */
const isLaidOut = computed(
  () =>
    props.position === undefined &&
    event.value === 0 &&
    length.value > 0 &&
    props.play !== undefined &&
    !props.play.isPlaying.value,
);

const frame = ref<HTMLElement>();
const bar = ref<HTMLElement>();
const { height: barHeight } = useSize(bar);
useKeptFocus(frame, () => props.run.history.value);

/** Whether the user last interacted with this demo. A click on the picture counts, although it focuses nothing. */
let isHere = false;
const look = ({ target }: Event): void => {
  isHere = frame.value!.contains(target as Node);
};

/** Single-key shortcuts work only inside the demo, and not while typing. */
function onKey(event: KeyboardEvent): void {
  if (!isHere || event.ctrlKey || event.metaKey || event.altKey) return;
  if (
    event.target instanceof HTMLElement &&
    event.target.closest('input:not([type=radio]):not([type=checkbox]), textarea, select')
  )
    return;
  if (event.key === 'b') back();
  else if (event.key === 'f') forward();
  else if (event.key === 'p' && props.play !== undefined) props.play.toggle();
  else return;
  event.preventDefault();
}

function dismissError(): void {
  props.run.errorMessage.value = '';
}

/**
 * Puts a control back after its change was refused. The state is unchanged, so Vue does not render the control again,
 * but its `checked` or `value` attribute still holds the bound value.
 */
function undoRefusedChange({ target }: Event): void {
  if (props.run.errorMessage.value === '') return;
  const control = target as HTMLInputElement;
  if (control.type === 'radio') {
    const group = frame.value!.querySelectorAll<HTMLInputElement>(`input[name="${control.name}"]`);
    for (const radio of group) radio.checked = radio.defaultChecked;
  } else if (control.type === 'checkbox') {
    control.checked = control.defaultChecked;
  } else if (control.hasAttribute('value')) {
    control.value = control.getAttribute('value')!;
  }
}

const away = new AbortController();
onMounted(() => {
  const { signal } = away;
  document.addEventListener('focusin', look, { signal });
  document.addEventListener('pointerdown', look, { signal });
  document.addEventListener('keydown', onKey, { signal });
});
onBeforeUnmount(() => away.abort());
</script>

<template>
  <section
    ref="frame"
    class="kit"
    aria-label="Demo"
    :style="{ '--bar-height': `${barHeight}px`, '--beat': play && `${play.tickMs.value}ms` }"
    @input.capture="dismissError"
    @change="undoRefusedChange"
  >
    <div ref="bar" class="kit-now">
      <div class="kit-status">
        <p class="kit-event">{{ position ?? counter }}</p>
        <slot name="status" />
      </div>
      <div class="kit-now-text">
        <p class="kit-sentence" role="status">{{
          isLaidOut
            ? `${counted(length, 'event is', 'events are')} loaded. Press Play.`
            : (caption ?? run.sentence.value)
        }}</p>
        <p v-if="run.errorMessage.value" class="kit-error" role="alert">{{ run.errorMessage.value }}</p>
      </div>
      <div class="kit-time" role="group" aria-label="Time">
        <button
          v-if="play"
          type="button"
          class="kit-button primary kit-play"
          :disabled="!hasNext"
          @click="play.toggle()"
        >
          <span aria-hidden="true">{{ play.isPlaying.value ? '❚❚' : '▶' }}</span>
          {{ play.isPlaying.value ? 'Pause' : 'Play' }}
        </button>
        <button type="button" class="kit-button" :disabled="!canGoBack" @click="back">
          <span aria-hidden="true">←</span> <span class="kit-word">Back</span>
        </button>
        <button type="button" class="kit-button" :disabled="!hasNext" @click="forward">
          <span class="kit-word">Forward</span> <span aria-hidden="true">→</span>
        </button>
        <button type="button" class="kit-button" @click="run.reset()">Reset</button>
        <SpeedSelect v-if="play" v-model="play.speed.value" />
      </div>
    </div>

    <slot />

    <div class="kit-foot" :class="{ folded: play }">
      <CollapsibleSection title="History" :is-open="play === undefined">
        <HistoryTree :history="run.history.value" :label="demo.label" @go="run.goTo" />
        <p class="kit-share">
          <CopyButton :text="run.link" label="Copy the link to this run" />
          <span class="kit-quiet"
            >The link replays your actions. State digest: <code>{{ run.digest.value }}</code>. {{ linkNote }}</span
          >
        </p>
      </CollapsibleSection>

      <CollapsibleSection class="kit-code" :title="codeTitle ?? 'The same in code'" :is-open="play === undefined">
        <pre tabindex="0" aria-label="Code"><code>{{ code }}</code></pre>
        <p><CopyButton :text="() => code" label="Copy the code" /></p>
      </CollapsibleSection>
    </div>

    <p class="kit-quiet kit-keys">
      Keyboard: <kbd>Tab</kbd> moves, <kbd>Space</kbd> presses, arrow keys choose among options,
      <kbd>b</kbd> steps back and <kbd>f</kbd> forward<template v-if="play">, <kbd>p</kbd> plays and pauses</template>.
    </p>
  </section>
</template>
