// The search takes a leading dash for "not", so it would find nothing for an option such as --quiet.
document.querySelector("[data-md-component=search-query]").addEventListener("input", ({ target }) => {
  const query = target.value.replace(/(^|\s)-+(?=\w)/g, "$1");
  if (query !== target.value) {
    target.value = query;
  }
});
