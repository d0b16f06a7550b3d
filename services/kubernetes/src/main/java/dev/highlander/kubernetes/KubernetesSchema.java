package dev.highlander.kubernetes;

import java.util.List;

/** The objects that a cluster needs for Highlander, as YAML for {@code kubectl apply}. */
public final class KubernetesSchema {
    private KubernetesSchema() {}

    /**
     * Returns a Role, and a RoleBinding for each service account. They name no namespace, so apply them in that of the pods.
     *
     * @throws IllegalArgumentException if a name is not one of a service account
     */
    public static String role(List<String> serviceAccounts) {
        StringBuilder yaml = new StringBuilder("""
                apiVersion: rbac.authorization.k8s.io/v1
                kind: Role
                metadata:
                  name: highlander
                rules:
                  - apiGroups: ["coordination.k8s.io"]
                    resources: ["leases"]
                    verbs: ["create", "list", "watch", "patch", "delete"]
                """);
        for (String account : serviceAccounts) {
            yaml.append("""
                    ---
                    apiVersion: rbac.authorization.k8s.io/v1
                    kind: RoleBinding
                    metadata:
                      name: highlander-NAME
                    roleRef:
                      apiGroup: rbac.authorization.k8s.io
                      kind: Role
                      name: highlander
                    subjects:
                      - kind: ServiceAccount
                        name: "NAME"
                    """.replace("NAME", checked(account, "service account")));
        }
        return yaml.toString();
    }

    /**
     * Returns a FlowSchema, which is optional. It gives requests for the Leases of a namespace the priority of Kubernetes' own electors.
     *
     * @throws IllegalArgumentException if the name is not one of a namespace
     */
    public static String flowSchema(String namespace) {
        return """
                apiVersion: flowcontrol.apiserver.k8s.io/v1
                kind: FlowSchema
                metadata:
                  name: highlander-NAME
                spec:
                  priorityLevelConfiguration:
                    name: leader-election
                  matchingPrecedence: 250
                  distinguisherMethod:
                    type: ByUser
                  rules:
                    - subjects:
                        - kind: ServiceAccount
                          serviceAccount:
                            namespace: "NAME"
                            name: "*"
                      resourceRules:
                        - apiGroups: ["coordination.k8s.io"]
                          resources: ["leases"]
                          verbs: ["create", "list", "watch", "patch", "delete"]
                          namespaces: ["NAME"]
                """.replace("NAME", checked(namespace, "namespace"));
    }

    private static String checked(String name, String kind) {
        if (!name.matches("[a-z0-9]([-.a-z0-9]*[a-z0-9])?")) {
            throw new IllegalArgumentException("\"" + name.replaceAll("\\p{Cntrl}", "?") + "\" is not the name of a "
                    + kind + " in Kubernetes. Write lower-case letters, digits and dashes.");
        }
        return name;
    }
}
