<script setup lang="ts">
/** The questions one after the other, then the package with its settings and the experiment that supports them. */
import { withBase } from 'vitepress';
import { computed, onMounted, ref } from 'vue';
import { load, save } from '../../runner/storage.ts';
import { ANSWERS, examplePageOf, type Picks, pathOf, QUESTIONS } from './choose.ts';
import PackageLinks from './PackageLinks.vue';

const picks = ref<Picks>({});
const path = computed(() => pathOf(picks.value));
const answer = computed(() => (path.value.answer === null ? null : ANSWERS[path.value.answer]!));
const pick = (question: string, leads: string): void => {
  picks.value = { ...picks.value, [question]: leads };
  save(`which:${question}`, leads);
};
onMounted(() => {
  for (const [id, { choices }] of Object.entries(QUESTIONS)) {
    const saved = choices.find(({ leads }) => leads === load(`which:${id}`));
    if (saved !== undefined) pick(id, saved.leads);
  }
});
</script>

<template>
  <div class="kit which">
    <ol>
      <li v-for="id in path.asked" :key="id">
        <fieldset class="kit-choices">
          <legend>{{ QUESTIONS[id]!.title }}</legend>
          <!-- biome-ignore format: wrapping would change the rendered spaces -->
          <label v-for="{ title, leads } in QUESTIONS[id]!.choices" :key="leads"><input type="radio" :name="`which-${id}`" :checked="picks[id] === leads" @change="pick(id, leads)" />{{ title }}</label>
        </fieldset>
      </li>
    </ol>
    <div role="status">
      <div v-if="answer" class="which-answer">
        <!-- biome-ignore format: wrapping would change the rendered spaces -->
        <p class="which-package"><PackageLinks :packages="answer.packages" /> <small>{{ answer.title }}</small></p>
        <dl>
          <dt>Settings</dt>
          <dd>{{ answer.settings }}</dd>
          <dt>Experiment</dt>
          <dd>{{ answer.experiment.text }} <a :href="withBase(`/${answer.experiment.link}`)">Try it</a></dd>
          <template v-if="answer.program">
            <dt>Example</dt>
            <dd
              ><a :href="withBase(`/${examplePageOf(answer.program)}`)"
                ><code>examples/{{ answer.program }}</code></a
              ></dd
            >
          </template>
        </dl>
      </div>
    </div>
  </div>
</template>

<style scoped>
.which li {
  padding: 0.6rem 0;
}

.which legend {
  font-weight: 600;
}

.which-answer {
  margin-top: 0.8rem;
  border-left: 4px solid var(--role-holds);
  background: var(--role-holds-soft);
  padding: 0.7rem 1rem 0.8rem;
}

.which-package > span {
  font-family: var(--font-head);
  font-size: 1.35rem;
  font-weight: 600;
}

.which-package small {
  color: var(--ink-2);
}

.which dl {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  margin: 0.4rem 0 0;
}

.which dt {
  color: var(--ink-2);
  font-size: 0.9em;
}

.which dd {
  margin: 0 0 0.4rem;
  overflow-wrap: anywhere;
}

@media (min-width: 640px) {
  .which dl {
    grid-template-columns: 9rem minmax(0, 1fr);
  }
}
</style>
