#include "jackdaw/admin/registry_listing.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <set>
#include <tuple>

namespace jackdaw::admin {

namespace {

namespace json = boost::json;

using query_pairs = std::vector<std::pair<std::string, std::string>>;
using version_list = std::vector<listed_version>;

listed_version listed(json::value answer) {
  listed_version v{text_at(answer, "subject"), number_at(answer, "version"), number_at(answer, "id")};
  v.body = std::move(answer);
  return v;
}

// Registries limit their answers, each to a length of its own, so the end is where one is empty, or says the same again
// because the registry knows no pages.
version_list read_pages(registry_client& registry, const listing_options& o, const query_pairs& more) {
  version_list all;
  while (true) {
    registry_question question{.path = {"schemas"}, .query = {{"offset", std::to_string(all.size())}}};
    question.query.insert(question.query.end(), more.begin(), more.end());
    auto page = registry.get(question);
    version_list found;
    for (const auto& answer : elements_of(page)) found.push_back(listed(answer));
    const bool is_again = !found.empty() && !all.empty() &&
                          std::tie(found[0].subject, found[0].version) == std::tie(all[0].subject, all[0].version);
    if (found.empty() || is_again) return all;
    std::move(found.begin(), found.end(), std::back_inserter(all));
    if (o.on_progress) o.on_progress(all.size());
  }
}

std::vector<std::string> read_texts(registry_client& registry, const registry_question& question) {
  const auto answer = registry.get(question);
  std::vector<std::string> texts;
  for (const auto& element : elements_of(answer)) {
    texts.push_back(element.is_string() ? std::string(element.get_string()) : json::serialize(element));
  }
  return texts;
}

void add_versions_of(registry_client& registry, const std::string& subject, const query_pairs& more, bool is_last_only,
                     version_list& all) {
  std::vector<std::string> numbers{"latest"};
  if (!is_last_only) {
    auto known = read_texts(registry, {.path = {"subjects", subject, "versions"}, .query = more});
    numbers = std::move(known);
  }
  for (const auto& number : numbers) {
    auto version = attempt([&] {
      return registry.get({.path = {"subjects", subject, "versions", number}, .query = more});
    });
    if (!version && version.error().status == failure_kind::not_found && !is_last_only) continue;  // deleted meanwhile
    if (!version) throw failure(version.error());
    all.push_back(listed(std::move(*version)));
  }
}

// All names, page by page as in read_pages().
std::set<std::string> read_subjects(registry_client& registry, const query_pairs& more) {
  std::set<std::string> all;
  while (true) {
    registry_question question{.path = {"subjects"}, .query = more};
    if (!all.empty()) question.query.emplace_back("offset", std::to_string(all.size()));
    const auto page = read_texts(registry, question);
    const std::size_t known = all.size();
    all.insert(page.begin(), page.end());
    if (all.size() == known) return all;
  }
}

// Asks one by one for the subjects that `all` lacks: some registries list no schemas, or not those of all contexts.
version_list with_missing_subjects(registry_client& registry, const listing_options& o, const query_pairs& more,
                                   version_list all) {
  auto missing = read_subjects(registry, more);
  for (const auto& version : all) missing.erase(version.subject);
  for (const auto& subject : missing) {
    const auto done = attempt([&] { return add_versions_of(registry, subject, more, o.is_last_only, all); });
    if (!done && done.error().status != failure_kind::not_found) throw failure(done.error());  // else deleted meanwhile
    if (o.on_progress) o.on_progress(all.size());
  }
  return all;
}

version_list read_versions(registry_client& registry, const listing_options& o, bool with_deleted) {
  query_pairs more;
  if (with_deleted) more.emplace_back("deleted", "true");
  if (!o.subject.empty()) {
    version_list all;
    add_versions_of(registry, o.subject, more, o.is_last_only, all);
    return all;
  }
  query_pairs of_pages = more;
  of_pages.emplace_back("subjectPrefix", ":*:");               // else only the default context is listed
  if (with_deleted) of_pages.emplace_back("aliases", "true");  // for an import: no other list names them
  if (o.is_last_only) of_pages.emplace_back("latestOnly", "true");
  auto pages = attempt([&] { return read_pages(registry, o, of_pages); });
  if (!pages && pages.error().status == failure_kind::unreachable) throw failure(pages.error());
  return with_missing_subjects(registry, o, more, pages ? std::move(*pages) : version_list());
}

bool is_before(const listed_version& a, const listed_version& b) {
  return std::tie(a.subject, a.version) < std::tie(b.subject, b.version);
}

}  // namespace

version_list list_versions(registry_client& registry, const listing_options& options) {
  auto all = read_versions(registry, options, options.with_deleted);
  std::sort(all.begin(), all.end(), is_before);
  if (!options.with_deleted) return all;
  // Not every registry marks what is deleted, but each leaves it out where nobody asks for it.
  auto live = attempt([&] { return read_versions(registry, options, false); });
  const bool is_nothing_live = !live && !options.subject.empty() && live.error().status == failure_kind::not_found;
  if (!live && !is_nothing_live) throw failure(live.error());
  std::set<std::pair<std::string, std::int32_t>> there;
  if (live) {
    for (const auto& v : *live) there.emplace(v.subject, v.version);
  }
  for (auto& v : all) v.is_deleted = !there.contains({v.subject, v.version});
  return all;
}

}  // namespace jackdaw::admin
