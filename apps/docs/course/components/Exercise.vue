<script setup lang="ts">
/** An exercise's editor, and the result of its check. The slot is the starter code. */
import { computed, ref, watch } from 'vue';
import { isRepeatedClick } from '../../demos/kit/click.ts';
import CodePanel from '../../runner/CodePanel.vue';
import { DAMAGED_LINK } from '../../runner/link.ts';
import { useLink } from '../../runner/use-link.ts';
import CheckPicture from './CheckPicture.vue';
import { useSolved } from './progress.ts';
import { useCheck } from './use-check.ts';
import './course.css';

const props = defineProps<{ name: string }>();
const { isRunning, passed, currentPart, output, verdict, start, clear } = useCheck(props.name);
const panel = ref<InstanceType<typeof CodePanel>>();
const summary = ref<HTMLElement>();
const editor = computed(() => panel.value!.editor!);
const isSolved = useSolved(props.name);
const code = ref('');
const checkedCode = ref('');

function check(): void {
  checkedCode.value = code.value;
  if (editor.value.isFromLink)
    editor.value.setStatus('This code comes from a link, so it does not count as your progress.');
  start(code.value);
}

function onVerdict(): void {
  if (verdict.value === null) return;
  if (verdict.value.type === 'solved' && !editor.value.isFromLink) isSolved.value = true;
  summary.value?.scrollIntoView({ block: 'nearest' });
}

watch(verdict, onVerdict, { flush: 'post' });
useLink((shared) => {
  clear();
  if (shared?.fields['block'] === props.name) editor.value.showFromLink(shared.blocks[0]!);
  else editor.value.setStatus(DAMAGED_LINK);
  summary.value!.scrollIntoView({ block: 'end' });
});
</script>

<template>
  <section class="exercise" aria-label="Exercise">
    <CodePanel
      :id="`course/${name}`"
      ref="panel"
      :link-fields="{ block: name }"
      is-always-open
      @change="code = $event"
      @run="check"
      @reset="clear"
    >
      <slot />
      <template #buttons>
        <button
          type="button"
          class="kit-button small primary"
          @click="isRepeatedClick($event) || (isRunning ? clear() : check())"
          v-text="isRunning ? 'Stop' : 'Check'"
        />
      </template>
    </CodePanel>

    <div class="kit exercise-result" :data-verdict="verdict?.type">
      <div ref="summary" class="exercise-summary" role="status" :aria-busy="isRunning">
        <p v-if="verdict && code !== checkedCode" class="kit-quiet">This result is for your earlier code.</p>
        <p v-if="isSolved && !verdict && !isRunning"><b class="passed">✓ You have solved this exercise.</b></p>
        <p v-for="[ title, coverage ] in passed" :key="title"><b class="passed">✓ {{ title }}.</b> {{ coverage }}</p>
        <p v-if="isRunning">Checking …</p>
        <p v-else-if="!verdict" class="kit-quiet"
          >Press Check, or Ctrl+Enter in the editor. Escape leaves the editor.</p
        >
        <p v-else-if="verdict.type === 'solved'"><b class="passed">Solved.</b> Your code passed every part.</p>
        <p v-else><b class="failed">✗ {{ currentPart || 'Loading your code' }}.</b> {{ verdict.text }}</p>
        <p v-if="verdict?.type === 'failure' && verdict.line">
          Line {{ verdict.line }}: <code>{{ checkedCode.split('\n')[verdict.line - 1]?.trim() }}</code>
        </p>
      </div>

      <template v-if="verdict?.type === 'counterexample'">
        <CheckPicture v-if="verdict.picture" :picture="verdict.picture" />
        <ol v-if="verdict.steps" class="exercise-steps" aria-label="Counterexample">
          <li v-for="({ text, picture, brokenRule }, i) in verdict.steps" :key="i">
            <p><b>{{ i + 1 }}.</b> {{ text }}</p>
            <p v-if="i === verdict.steps.findIndex((step) => step.brokenRule)">
              <b class="failed">✗ This is the first step that breaks a rule.</b> {{ brokenRule }}
            </p>
            <CheckPicture v-if="picture" :picture="picture" />
          </li>
        </ol>
      </template>

      <div v-if="output.length > 0" class="run-output" role="group" aria-label="Output" tabindex="0">
        <div v-for="(text, i) in output" :key="i">{{ text }}</div>
      </div>
    </div>
  </section>
</template>
