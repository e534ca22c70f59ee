import { describe, expect, test } from "@jest/globals";
import { createStoreScene } from "../../../test/support/store-scene.ts";
import { ObjectBucketClaim as Claim } from "../../api/object-bucket-claim/object-bucket-claim.ts";

const guest = { storageClassName: "shared" };

/** The users that a policy names. */
const usersIn = (policy = "") => [...policy.matchAll(/:user\/([^"]+)/g)].map(([, uid]) => uid);

describe("the policy of a shared bucket", () => {
  test("names all guests that come at once, and the owner, who stays when they leave", async () => {
    const { create, remove, data, holder } = await createStoreScene();
    await create(Claim, "owner", { storageClassName: "kept", bucketName: "photos" });
    const paths = ["a", "b", "c", "d", "e"].map((name) => `apps/${name}`);

    await Promise.all(paths.map((path) => create(Claim, path, guest)));
    expect(new Set(usersIn(data.buckets.get("photos")?.policy))).toEqual(
      new Set(["owner", ...paths].map((path) => holder(path)?.user_id)),
    );

    await Promise.all(paths.map((path) => remove(Claim, path)));
    expect(usersIn(data.buckets.get("photos")?.policy)).toEqual([holder("owner")?.user_id]);
  });

  test("leaves a former bucketOwner no access", async () => {
    const { create, remove, patch, addUser, data } = await createStoreScene();
    for (const uid of ["ann", "bob"]) addUser(uid);
    await create(Claim, "owner", {
      storageClassName: "deleted",
      bucketName: "photos",
      additionalConfig: { bucketOwner: "ann" },
    });
    await create(Claim, "apps/guest", guest);
    await remove(Claim, "apps/guest");

    await patch(Claim, "owner", { additionalConfig: { bucketOwner: "bob" } });

    expect(usersIn(data.buckets.get("photos")?.policy)).toEqual(["bob"]);
  });
});
