import { useRoute } from "vitepress";
import theme from "vitepress/theme-without-fonts";
import { onMounted, watch } from "vue";
import "./style.css";

/** The sidebar is several screens long, and VitePress does not scroll it to the current page. */
function showCurrentPage() {
  const sidebar = document.querySelector(".VPSidebar");
  const entry = sidebar?.querySelector(`a[href="${location.pathname}"]`);
  if (!entry) return;
  const { top, bottom } = entry.getBoundingClientRect();
  const belowTopBar = document.querySelector(".VPNavBar").offsetHeight;
  if (top < belowTopBar || bottom > innerHeight) sidebar.scrollTop += top - innerHeight / 2;
}

export default {
  extends: theme,
  setup() {
    const route = useRoute();
    onMounted(() => watch(() => route.path, showCurrentPage, { immediate: true, flush: "post" }));
  },
};
