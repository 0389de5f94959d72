/** The format of the entries that `changeset version` adds to each CHANGELOG.md. */
module.exports = {
  getReleaseLine: async ({ summary }) => `- ${summary.replace(/\n(?=.)/g, '\n  ')}`,
  // All packages share one version, so a list of updated dependencies would say nothing.
  getDependencyReleaseLine: async () => '',
};
