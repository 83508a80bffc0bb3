// A link to the home page may name a part of the list of endpoints, which is on the page API.
function follow() {
  const isInList = /^#(endpoints|search|list|found|topic-.*)$/.test(location.hash);
  if (isInList) location.replace(`?page=api${location.hash}`);
}

addEventListener('hashchange', follow);
follow();
