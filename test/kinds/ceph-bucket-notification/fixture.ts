import { CephBucketNotification } from "../../../src/api/ceph-bucket-notification/ceph-bucket-notification.ts";
import { CephBucketTopic } from "../../../src/api/ceph-bucket-topic/ceph-bucket-topic.ts";
import { ObjectBucketClaim } from "../../../src/api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../../src/api/object-bucket-claim/storage-class.ts";
import { bucketClass, claimOf } from "../../support/notification-objects.ts";
import { it, type KindFixture, namespace } from "../fixture.ts";

const ofStore: StorageClass = { ...bucketClass, parameters: { ...bucketClass.parameters, objectStoreName: "it" } };

/** For the tests that every kind must pass. */
export const fixture: KindFixture = {
  ...it(CephBucketNotification, { topic: "it" }),
  needs: [CephBucketTopic],
  beside: [
    [StorageClass, ofStore],
    [ObjectBucketClaim, claimOf(namespace, "photos", { "bucket-notification-it": "it" })],
  ],
  change: { events: ["s3:ObjectCreated:Put"] },
  bad: { spec: { topic: "My Topic" }, field: "topic" },
  withoutEffect: { spec: {}, fields: undefined },
  oddNames: { "spec.topic": (topic) => ({ spec: { topic } }) },
  oddNameReasons: ["TopicMissing"],
};
